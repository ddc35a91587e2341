// Services as data
export { MessageDecodeError } from "./message/decode-error.ts";
export { EncodedMessage } from "./message/encoded-message.ts";
export type { MessageType } from "./message/message-type.ts";
export type { AnyMethod, MethodDescriptor, ServiceDescriptor } from "./message/method.ts";
export { type Metadata, NO_CONNECTION, RpcError, StatusCode } from "./status.ts";
export { toRpcError } from "./to-rpc-error.ts";
// For implementations of services
export {
  implement,
  type PeerIdentity,
  type ServerCall,
  type ServiceImplementation,
} from "./handler.ts";
export type {
  VerifiedPeer,
  Refusal,
  RefusedClient,
  RpcServer,
  ServerTls,
  UnauthenticatedLimits,
  TlsMaterial,
  TlsPair,
  Traffic,
} from "./server.ts";
export type { ServerKeepalive } from "./server-keepalive-options.ts";
export type { TlsProtocol } from "./tls-protocol.ts";
export { Outbox } from "./outbox.ts";
// For clients
export type { CallOptions, Channel, DuplexCall } from "./channel.ts";
// Methods as HTTP with JSON, generated from their proto files
export { FileDescriptorProto } from "./gen/descriptor.ts";
export { JsonGateway } from "./json/json-gateway.ts";
export { ServerReflectionService } from "./gen/reflection.ts";
export { createReflectionServices } from "./reflection-service.ts";
export { createHealthService } from "./health-service.ts";
export { HealthCheckRequest, HealthService, ServingStatus } from "./gen/health.ts";
// Transports: our own HTTP/2 or @grpc/grpc-js over sockets, or direct calls within one process
export { DEFAULT_TRANSPORT, type Transport, TRANSPORTS } from "./transport.ts";
export { createServer } from "./create-server.ts";
export { ConnectionListener, UPGRADE_HEAD_BYTES_MAX } from "./listener/connection-listener.ts";
export { admitOwnUser } from "./listener/admit-own-user.ts";
export { closeIfNotYetValid } from "./listener/close-if-not-yet-valid.ts";
export { peerIdentityOf, type PeerCertificateInfo, subjectOf } from "./listener/peer-identity.ts";
export { CONNECTION_HEADERS } from "./http/connection-headers.ts";
export { httpDate } from "./http/http-date.ts";
export { createHttpServer } from "./create-http-server.ts";
export type { HttpHandler, HttpRequest, HttpResponse } from "./http/http-exchange.ts";
export type { ChannelOptions, ChannelTimeouts } from "./channel-options.ts";
export { createChannel } from "./create-channel.ts";
export { createMemoryChannel, type LocalChannel } from "./memory/memory-channel.ts";
export { createSwitchedChannel } from "./memory/switched-channel.ts";
