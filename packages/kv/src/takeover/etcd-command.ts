/** Decodes an entry of etcd's log. The result depends on the entry alone. */
import { decodeUtf8 } from "@sagong/base";
import { AlarmAction, AlarmType } from "../gen/rpc.ts";
import { MemberAttributes, Requester } from "../gen/store.ts";
import { AnyRequest, ConfChange, V2Request, V3Request, type WalEntry } from "../gen/takeover.ts";
import { parseMemberJson } from "./etcd-members.ts";

export type Write = Extract<
  NonNullable<V3Request["request"]>,
  { readonly kind: "put" | "deleteRange" | "txn" | "compact" | "leaseGrant" | "leaseRevoke" }
>;

export type EtcdCommand =
  | { readonly kind: "nothing" }
  | { readonly kind: "write"; readonly write: Write; readonly requester: Requester }
  | { readonly kind: "publish"; readonly attributes: MemberAttributes }
  | { readonly kind: "members"; readonly change: ConfChange }
  /** The alarm NOSPACE of a member begins or ends. */
  | { readonly kind: "space"; readonly memberId: bigint; readonly isFull: boolean }
  | { readonly kind: "v2 write" }
  /** Only etcd can apply it. `what` is for messages. */
  | { readonly kind: "other"; readonly what: string };

export const NOTHING: EtcdCommand = { kind: "nothing" };
const ENTRY_NORMAL = 0;
const ENTRY_CONF_CHANGE = 1;
const V2_ATTRIBUTES = /^\/0\/members\/([0-9a-f]+)\/attributes$/;

/** Throws `MessageDecodeError` or `SyntaxError`. */
export function decodeCommand({ type, data }: WalEntry): EtcdCommand {
  if (type === ENTRY_CONF_CHANGE) return { kind: "members", change: ConfChange.decode(data) };
  if (type !== ENTRY_NORMAL) return { kind: "other", what: `an entry of type ${type}` };
  const { header } = AnyRequest.decode(data);
  if (!header) return decodeV2(V2Request.decode(data));
  const { request } = V3Request.decode(data);
  switch (request?.kind) {
    case "put":
    case "deleteRange":
    case "txn":
    case "compact":
    case "leaseGrant":
    case "leaseRevoke":
      return { kind: "write", write: request, requester: Requester.create(header) };
    case "publish": {
      const { memberId, attributes } = request.value;
      return { kind: "publish", attributes: MemberAttributes.create({ memberId, ...attributes }) };
    }
    case "alarm": {
      const { action, alarm, memberId } = request.value;
      if (action === AlarmAction.GET) return NOTHING;
      if (alarm !== AlarmType.NOSPACE) return { kind: "other", what: "a change of alarms" };
      return { kind: "space", memberId, isFull: action === AlarmAction.ACTIVATE };
    }
    case undefined:
      return { kind: "other", what: "a change of users or roles, or an unknown request" };
    default:
      return NOTHING;
  }
}

/** Members publish their names in the v2 store up to etcd 3.5. Clients' keys are below `/1`. */
function decodeV2({ method, path, value }: V2Request): EtcdCommand {
  if (path.startsWith("/1") && method !== "QGET") return { kind: "v2 write" };
  const id = V2_ATTRIBUTES.exec(path)?.[1];
  if (id === undefined || method !== "PUT") return NOTHING;
  const { name, clientUrls } = parseMemberJson(decodeUtf8(value));
  const attributes = MemberAttributes.create({ memberId: BigInt(`0x${id}`), name, clientUrls });
  return { kind: "publish", attributes };
}
