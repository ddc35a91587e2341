/** The messages and enums of proto files. Their full names begin with a dot, as in descriptors. */
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
} from "../gen/descriptor.ts";

/** The values of FieldDescriptorProto.Type that the generator supports. */
export const FieldType = {
  double: 1,
  int64: 3,
  uint64: 4,
  int32: 5,
  bool: 8,
  string: 9,
  message: 11,
  bytes: 12,
  uint32: 13,
  enum: 14,
} as const;

const REPEATED = 3;

export interface FieldSchema {
  readonly name: string;
  readonly number: number;
  readonly type: number;
  /** The name of the message or enum type. */
  readonly typeName: string;
  readonly isRepeated: boolean;
}

export interface MessageSchema {
  readonly name: string;
  readonly byNumber: ReadonlyMap<number, FieldSchema>;
  /** Fields by their name, and also by its camel-case form. */
  readonly byName: ReadonlyMap<string, FieldSchema>;
}

export interface EnumSchema {
  readonly byNumber: ReadonlyMap<number, string>;
  readonly byName: ReadonlyMap<string, number>;
}

export class MessageSchemas {
  readonly #messages = new Map<string, MessageSchema>();
  readonly #enums = new Map<string, EnumSchema>();

  constructor(files: readonly FileDescriptorProto[]) {
    for (const file of files) {
      for (const message of file.messageType) this.#addMessage(`.${file.package}`, message);
      for (const type of file.enumType) this.#addEnum(`.${file.package}`, type);
    }
  }

  message(name: string): MessageSchema {
    return requireType(this.#messages, name);
  }

  enum(name: string): EnumSchema {
    return requireType(this.#enums, name);
  }

  #addMessage(scope: string, message: DescriptorProto): void {
    const name = `${scope}.${message.name}`;
    const fields = message.field.map(fieldSchema);
    this.#messages.set(name, {
      name: name.slice(1),
      byNumber: new Map(fields.map((field) => [field.number, field])),
      byName: new Map(
        fields.flatMap((field) => [
          [camelCase(field.name), field],
          [field.name, field],
        ]),
      ),
    });
    for (const nested of message.nestedType) this.#addMessage(name, nested);
    for (const nested of message.enumType) this.#addEnum(name, nested);
  }

  #addEnum(scope: string, { name, value }: EnumDescriptorProto): void {
    const values = value.map((one) => [one.name, one.number ?? 0] as const);
    this.#enums.set(`${scope}.${name}`, {
      byName: new Map(values),
      byNumber: new Map(values.map(([text, number]) => [number, text])),
    });
  }
}

function fieldSchema({ name, number, type, typeName, label }: FieldDescriptorProto): FieldSchema {
  return { name, number, type, typeName, isRepeated: label === REPEATED };
}

function camelCase(name: string): string {
  return name.replaceAll(/_([a-z\d])/g, (_, letter: string) => letter.toUpperCase());
}

function requireType<T>(types: ReadonlyMap<string, T>, name: string): T {
  const type = types.get(name);
  if (type === undefined) throw new Error(`No proto file describes ${name}`);
  return type;
}
