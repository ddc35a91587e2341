import { realClock } from "@sagong/base/real";
import { expect, it } from "vitest";
import { DescriptorProto, FileDescriptorProto, ServiceDescriptorProto } from "./gen/descriptor.ts";
import {
  type ServerReflectionRequest,
  type ServerReflectionResponse,
  ServerReflectionService,
} from "./gen/reflection.ts";
import { createMemoryChannel } from "./memory/memory-channel.ts";
import { createReflectionServices } from "./reflection-service.ts";

const message = DescriptorProto.create({
  name: "Outer",
  nestedType: [DescriptorProto.create({ name: "Inner" })],
});
const imported = FileDescriptorProto.create({
  name: "a.proto",
  package: "a",
  messageType: [message],
});
const file = FileDescriptorProto.create({
  name: "b.proto",
  package: "b",
  dependency: ["a.proto"],
  service: [ServiceDescriptorProto.create({ name: "Bell" })],
});
const encoded = [imported, file].map((one) => FileDescriptorProto.encode(one));

it("createReflectionServices() lists services, and files with all their imports", async () => {
  const services = createReflectionServices(encoded);
  expect(services.map(({ descriptor }) => descriptor.name)).toEqual([
    "grpc.reflection.v1.ServerReflection",
    "grpc.reflection.v1alpha.ServerReflection",
  ]);
  const channel = createMemoryChannel(services, { clock: realClock() });
  const call = channel.duplex(ServerReflectionService.methods.serverReflectionInfo);
  const ask = async (messageRequest: ServerReflectionRequest["messageRequest"]) =>
    call.send({ host: "", messageRequest });
  await ask({ kind: "listServices", value: "*" });
  await ask({ kind: "fileContainingSymbol", value: "b.Bell" });
  await ask({ kind: "fileContainingSymbol", value: "a.Outer.Inner" });
  await ask({ kind: "fileByFilename", value: "c.proto" });
  call.end();
  const answers: ServerReflectionResponse["messageResponse"][] = [];
  for await (const { messageResponse } of call.responses) answers.push(messageResponse);
  expect(answers).toEqual([
    { kind: "listServicesResponse", value: { service: [{ name: "b.Bell" }] } },
    {
      kind: "fileDescriptorResponse",
      value: {
        fileDescriptorProto: [encoded[1], encoded[0]].map((one) => new Uint8Array(one ?? [])),
      },
    },
    {
      kind: "fileDescriptorResponse",
      value: { fileDescriptorProto: [new Uint8Array(encoded[0] ?? [])] },
    },
    { kind: "errorResponse", value: { errorCode: 5, errorMessage: "not found: c.proto" } },
  ]);
});
