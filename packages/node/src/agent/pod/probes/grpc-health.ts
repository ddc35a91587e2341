import { createChannel, HealthService, RpcError, ServingStatus, StatusCode } from "@sagong/rpc";

export interface GrpcHealthRequest {
  readonly host: string;
  readonly port: number;
  readonly service: string | undefined;
  readonly timeoutMs: number;
}

/**
 * Checks a server with grpc.health.v1, without TLS as in the kubelet. Resolves with undefined if
 * the server is healthy, and otherwise with a description of the problem.
 */
export async function checkGrpcHealth(question: GrpcHealthRequest): Promise<string | undefined> {
  const { host, port, service = "", timeoutMs } = question;
  const patience = { connectMs: timeoutMs, silenceMs: timeoutMs, answerMs: timeoutMs };
  const channel = createChannel({ endpoint: `http://${host}:${port}`, patience });
  try {
    const { status } = await channel.unary(HealthService.methods.check, { service }, { timeoutMs });
    if (status === ServingStatus.SERVING) return undefined;
    const name = Object.entries(ServingStatus).find(([, value]) => value === status)?.[0];
    return `service unhealthy (responded with "${name ?? status}")`;
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    if (error.code === StatusCode.unimplemented) {
      return `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${error.message}`;
    }
    if (error.code === StatusCode.deadlineExceeded) {
      return `timeout: health rpc did not complete within ${timeoutMs / 1000}s`;
    }
    return `error: health rpc probe failed: ${error.message}`;
  } finally {
    await channel.close();
  }
}
