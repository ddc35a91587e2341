/** Calls storage drivers through the agents on their nodes. */
import { type Clock, errorText } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { agentAddress, type NodeClient, requestAgent } from "@sagong/client/agent";
import { type MethodDescriptor, StatusCode } from "@sagong/rpc";
import { DriverError, type DriverLocation, type StorageDrivers } from "./storage-drivers.ts";

export interface AgentDriversDependencies {
  readonly clock: Clock;
  /** Opens a client for node agents that authenticates as the controllers' user. */
  readonly openNodeClient: () => Promise<NodeClient>;
}

/** Timeout of a call. Longer than the timeout that agents use for their drivers. */
const CALL_MS = 130_000;
/** Maximum message size, the same as the default of gRPC clients. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

export class AgentDrivers implements StorageDrivers {
  readonly #dependencies: AgentDriversDependencies;

  constructor(dependencies: AgentDriversDependencies) {
    this.#dependencies = dependencies;
  }

  async call<Request, Response>(
    { driver, node }: DriverLocation,
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
  ): Promise<Response> {
    const { clock, openNodeClient } = this.#dependencies;
    const agent = agentAddress(node);
    const { name } = node.metadata;
    if (!agent) throw new DriverError(`node ${name} has no address of an agent`);
    const abort = new AbortController();
    const late = new Error(`no answer within ${CALL_MS} ms`);
    const timer = clock.schedule(CALL_MS, () => abort.abort(late));
    try {
      const path = `/csi/${encodeURIComponent(driver)}/${method.path.split("/").at(-1)}`;
      const body = method.request.encode(request);
      const asked = { ...agent, method: "POST", path, body, signal: abort.signal };
      const { answer } = await requestAgent(asked, await openNodeClient());
      const bytes = await readStream(answer, MAX_MESSAGE_BYTES);
      if (answer.statusCode === 200) return method.response.decode(bytes);
      const code = Number(answer.headers["grpc-status"] ?? StatusCode.unavailable);
      throw new DriverError(bytes.toString("utf8"), code as StatusCode); // The agent sends a gRPC status code.
    } catch (error) {
      if (error instanceof DriverError) throw error;
      const why = abort.signal.aborted ? late.message : errorText(error);
      throw new DriverError(`cannot reach driver ${driver} on node ${name}: ${why}`);
    } finally {
      timer.cancel();
    }
  }
}
