/**
 * Another node's agent as the source of one sent image. Both nodes show their certificates. The
 * caller checks all content against its digest.
 */
import type { IncomingMessage } from "node:http";
import { type Clock, errorText } from "@sagong/base";
import { type AgentAddress, type NodeClient, requestAgent } from "@sagong/client/agent";
import {
  type FoundBlob,
  type ImageSource,
  MANIFEST_BYTES_MAX,
  NoConnectionError,
  readResponseBody,
} from "@sagong/node/for-add-ons";
import { ImageError } from "@sagong/node/images";
import { imageActionPath } from "../annotations/index.ts";

export interface NodeSourceDependencies {
  readonly clock: Clock;
  readonly readNodeClient: () => NodeClient;
  readonly signal: AbortSignal;
}

/** Limit for the first byte of an answer, and for pauses in it. Then the next node is tried. */
const SILENCE_MS_MAX = 5_000;
const ERROR_BYTES_MAX = 4096;

export class NodeSource implements ImageSource {
  readonly host: string;
  readonly #agent: AgentAddress;
  readonly #image: string;
  readonly #dependencies: NodeSourceDependencies;
  #manifest: Promise<Buffer> | undefined;

  constructor(agent: AgentAddress, image: string, dependencies: NodeSourceDependencies) {
    this.host = `node ${agent.nodeName}`;
    this.#agent = agent;
    this.#image = image;
    this.#dependencies = dependencies;
  }

  fetchManifest(_repository: string, digest: string): Promise<Buffer> {
    return (this.#manifest ??= this.#read(digest, 0).then((answer) =>
      readResponseBody(answer, MANIFEST_BYTES_MAX, this.host),
    ));
  }

  fetchManifestDigest(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async fetchBlob(_repository: string, digest: string, offset: number): Promise<FoundBlob> {
    return { stream: await this.#read(digest, offset), offset };
  }

  async #read(digest: string, offset: number): Promise<IncomingMessage> {
    const query = new URLSearchParams({ image: this.#image, digest, offset: String(offset) });
    const answer = await this.#request(`${imageActionPath("read")}?${query.toString()}`);
    if (answer.statusCode === 200) return answer;
    const text = (await readResponseBody(answer, ERROR_BYTES_MAX, this.host)).toString("utf8");
    // 501: the node has no store for sent images.
    if (answer.statusCode === 404 || answer.statusCode === 501)
      throw new ImageError("not-found", `${this.host} does not have it`);
    throw new ImageError("denied", `${this.host} answers with ${answer.statusCode} (${text})`);
  }

  async #request(path: string): Promise<IncomingMessage> {
    const { clock, readNodeClient, signal: outer } = this.#dependencies;
    const silence = new Error(`nothing came for ${SILENCE_MS_MAX / 1000} s`);
    const late = new AbortController();
    const timer = clock.schedule(SILENCE_MS_MAX, () => late.abort(silence));
    const signal = AbortSignal.any([outer, late.signal]);
    try {
      const request = { ...this.#agent, path, method: "POST", signal };
      const { answer } = await requestAgent(request, readNodeClient());
      answer.setTimeout(SILENCE_MS_MAX, () => answer.destroy(silence));
      return answer;
    } catch (error) {
      outer.throwIfAborted();
      const why = errorText(late.signal.aborted ? silence : error);
      throw new NoConnectionError(`${this.host} does not answer (${why})`);
    } finally {
      timer.cancel();
    }
  }
}
