// Services as data
export { MessageDecodeError } from "./message/decode-error.js";
export { EncodedMessage } from "./message/encoded-message.js";
export type { MessageType } from "./message/message-type.js";
export type { AnyMethod, MethodDescriptor, ServiceDescriptor } from "./message/method.js";
export { type Metadata, NO_CONNECTION, RpcError, StatusCode } from "./status.js";
export { toRpcError } from "./to-rpc-error.js";
// For implementations of services
export {
  type Handlers,
  implement,
  type PeerIdentity,
  type ServerCall,
  type ServiceImplementation,
} from "./handler.js";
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
} from "./server.js";
export type { ServerKeepalive } from "./server-keepalive-options.js";
export type { TlsProtocol } from "./tls-protocol.js";
export { Outbox } from "./outbox.js";
// For clients
export type { CallOptions, Channel, DuplexCall } from "./channel.js";
// Methods as HTTP with JSON, generated from their proto files
export { FileDescriptorProto } from "./gen/descriptor.js";
export { JsonGateway } from "./json/json-gateway.js";
export { ServerReflectionService } from "./gen/reflection.js";
export { createReflectionServices } from "./reflection-service.js";
export { createHealthService } from "./health-service.js";
export { HealthCheckRequest, HealthService, ServingStatus } from "./gen/health.js";
// Transports: our own HTTP/2 or @grpc/grpc-js over sockets, or direct calls within one process
export { DEFAULT_TRANSPORT, type Transport, TRANSPORTS } from "./transport.js";
export { createServer } from "./create-server.js";
export { ConnectionListener, UPGRADE_HEAD_BYTES_MAX } from "./listener/connection-listener.js";
export { admitOwnUser } from "./listener/admit-own-user.js";
export { closeIfNotYetValid } from "./listener/close-if-not-yet-valid.js";
export { peerIdentityOf, type PeerCertificateInfo, subjectOf } from "./listener/peer-identity.js";
export { CONNECTION_HEADERS } from "./http/connection-headers.js";
export { httpDate } from "./http/http-date.js";
export { createHttpServer } from "./create-http-server.js";
export type { HttpHandler, HttpRequest, HttpResponse } from "./http/http-exchange.js";
export type { ChannelOptions, ChannelTimeouts } from "./channel-options.js";
export { createChannel } from "./create-channel.js";
export { createMemoryChannel, type LocalChannel } from "./memory/memory-channel.js";
export { createSwitchedChannel } from "./memory/switched-channel.js";
