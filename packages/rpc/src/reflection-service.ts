/**
 * gRPC server reflection for tools without proto files (grpcurl, Postman). Provides both versions
 * of the service, which only differ in their name.
 */
import { type DescriptorProto, FileDescriptorProto } from "./gen/descriptor.ts";
import {
  type ServerReflectionRequest,
  ServerReflectionResponse,
  ServerReflectionService,
} from "./gen/reflection.ts";
import { implement, type ServiceImplementation } from "./handler.ts";
import type { ServiceDescriptor } from "./message/method.ts";
import { StatusCode } from "./status.ts";

type Answer = NonNullable<ServerReflectionResponse["messageResponse"]>;

/** `encodedFiles`: FileDescriptorProtos, each after the files that it imports. */
export function createReflectionServices(
  encodedFiles: readonly Uint8Array[],
): readonly ServiceImplementation[] {
  let files: DescriptorIndex | undefined; // Created on demand, because few clients ask.
  const service = implement(ServerReflectionService, {
    serverReflectionInfo: async function* (requests) {
      files ??= new DescriptorIndex(encodedFiles);
      for await (const originalRequest of requests) {
        const messageResponse = files.answer(originalRequest);
        yield ServerReflectionResponse.create({ originalRequest, messageResponse });
      }
    },
  });
  return [service, { ...service, descriptor: toV1AlphaService(service.descriptor) }];
}

function toV1AlphaService({ name, methods }: ServiceDescriptor): ServiceDescriptor {
  const alpha = (text: string): string => text.replace(".v1.", ".v1alpha.");
  const renamed = Object.entries(methods).map(([key, method]) => [
    key,
    { ...method, path: alpha(method.path) },
  ]);
  // The same service under its other name.
  return { name: alpha(name), methods: Object.fromEntries(renamed) as typeof methods };
}

class DescriptorIndex {
  /** Each file, followed by all files that it imports. */
  readonly #byName = new Map<string, readonly Uint8Array[]>();
  readonly #fileOfSymbol = new Map<string, string>();
  readonly #services: string[] = [];

  constructor(encodedFiles: readonly Uint8Array[]) {
    for (const bytes of encodedFiles) {
      const file = FileDescriptorProto.decode(bytes);
      const imported = file.dependency.flatMap((name) => this.#byName.get(name) ?? []);
      this.#byName.set(file.name, [...new Set([bytes, ...imported])]);
      for (const symbol of symbolsOf(file)) this.#fileOfSymbol.set(symbol, file.name);
      this.#services.push(...file.service.map(({ name }) => `${file.package}.${name}`));
    }
  }

  answer({ messageRequest }: ServerReflectionRequest): Answer {
    switch (messageRequest?.kind) {
      case "listServices": {
        const service = this.#services.map((name) => ({ name }));
        return { kind: "listServicesResponse", value: { service } };
      }
      case "fileByFilename":
        return this.#file(messageRequest.value, messageRequest.value);
      case "fileContainingSymbol": {
        const symbol = messageRequest.value;
        return this.#file(this.#fileOfSymbol.get(symbol), symbol);
      }
      default:
        return notFoundAnswer("no extensions are described here");
    }
  }

  #file(name: string | undefined, asked: string): Answer {
    const fileDescriptorProto = name === undefined ? undefined : this.#byName.get(name);
    if (!fileDescriptorProto) return notFoundAnswer(`not found: ${asked}`);
    return { kind: "fileDescriptorResponse", value: { fileDescriptorProto } };
  }
}

function notFoundAnswer(errorMessage: string): Answer {
  return { kind: "errorResponse", value: { errorCode: StatusCode.notFound, errorMessage } };
}

function* symbolsOf(file: FileDescriptorProto): Generator<string> {
  for (const message of file.messageType) yield* symbolsIn(file.package, message);
  for (const { name } of file.enumType) yield `${file.package}.${name}`;
  for (const { name, method } of file.service) {
    yield `${file.package}.${name}`;
    for (const one of method) yield `${file.package}.${name}.${one.name}`;
  }
}

function* symbolsIn(scope: string, message: DescriptorProto): Generator<string> {
  const name = `${scope}.${message.name}`;
  yield name;
  for (const nested of message.nestedType) yield* symbolsIn(name, nested);
  for (const nested of message.enumType) yield `${name}.${nested.name}`;
}
