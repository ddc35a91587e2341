/**
 * Methods and messages that a port describes by reflection. New methods are included automatically.
 */
import { type Channel, FileDescriptorProto, ServerReflectionService } from "@sagong/rpc";

const { serverReflectionInfo } = ServerReflectionService.methods;

export type DescribedMessage = FileDescriptorProto["messageType"][number];

export interface DescribedMethod {
  readonly path: string;
  /** Path in the JSON gateway. */
  readonly httpPath: string | undefined;
  readonly request: DescribedMessage;
}

export interface DescribedPort {
  readonly methods: readonly DescribedMethod[];
  /** Messages by full name with a leading dot. */
  readonly messages: ReadonlyMap<string, DescribedMessage>;
}

export async function describePort(channel: Channel): Promise<DescribedPort> {
  const files = new Map<string, FileDescriptorProto>();
  for (const name of await serviceNames(channel)) {
    const answer = await queryReflection(channel, { kind: "fileContainingSymbol", value: name });
    if (answer?.kind !== "fileDescriptorResponse") throw new Error(`${name} is not described`);
    for (const bytes of answer.value.fileDescriptorProto) {
      const file = FileDescriptorProto.decode(bytes);
      files.set(file.name, file);
    }
  }
  const messages = new Map<string, DescribedMessage>();
  const add = (scope: string, message: DescribedMessage): void => {
    messages.set(`${scope}.${message.name}`, message);
    for (const nested of message.nestedType) add(`${scope}.${message.name}`, nested);
  };
  for (const file of files.values()) {
    for (const message of file.messageType) add(`.${file.package}`, message);
  }
  const methods = [...files.values()].flatMap((file) =>
    file.service.flatMap((service) =>
      service.method.map((method) => ({
        path: `/${file.package}.${service.name}/${method.name}`,
        httpPath: method.options?.http?.post,
        request: messageNamed(messages, method.inputType),
      })),
    ),
  );
  return { methods, messages };
}

export function messageNamed(messages: DescribedPort["messages"], name: string): DescribedMessage {
  const message = messages.get(name);
  if (!message) throw new Error(`No file describes ${name}`);
  return message;
}

async function serviceNames(channel: Channel): Promise<readonly string[]> {
  const answer = await queryReflection(channel, { kind: "listServices", value: "" });
  if (answer?.kind !== "listServicesResponse") throw new Error("The port names no services");
  return answer.value.service.map(({ name }) => name);
}

type Question = NonNullable<
  ReturnType<typeof serverReflectionInfo.request.decode>["messageRequest"]
>;
type Answer = ReturnType<typeof serverReflectionInfo.response.decode>["messageResponse"];

async function queryReflection(channel: Channel, messageRequest: Question): Promise<Answer> {
  const call = channel.duplex(serverReflectionInfo);
  await call.send(serverReflectionInfo.request.create({ messageRequest }));
  call.end();
  for await (const { messageResponse } of call.responses) return messageResponse;
  return undefined;
}
