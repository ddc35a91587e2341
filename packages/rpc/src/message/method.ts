/**
 * Services as data. A generated module exports one `ServiceDescriptor` per proto service. Servers,
 * channels and adapters are generic over it, and know nothing else about a service.
 */
import type { MessageType } from "./message-type.ts";

export type MethodKind = "unary" | "server-stream" | "client-stream" | "duplex";

export interface MethodDescriptor<Request, Response, Kind extends MethodKind = MethodKind> {
  /** The HTTP/2 path, such as `/etcdserverpb.KV/Range`. */
  readonly path: string;
  readonly kind: Kind;
  readonly request: MessageType<Request>;
  readonly response: MessageType<Response>;
}

export interface ServiceDescriptor {
  /** Full protobuf name, such as `etcdserverpb.KV`. */
  readonly name: string;
  /** Methods by name. The first letter is in lower case. */
  readonly methods: Readonly<Record<string, AnyMethod>>;
}

// A method whose message types are not known here. `never` and `unknown` would not accept a
// descriptor in both directions, so this is the one place where the message types are erased.
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyMethod = MethodDescriptor<any, any>;
