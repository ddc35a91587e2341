import type { AgentContext, NodeService } from "@sagong/node/for-add-ons";
import { RuntimeError } from "@sagong/node/runtime";
import { imageActionPath } from "../annotations/index.ts";
import { failureCause, failureText } from "./failure-text.ts";
import { SentImages } from "./sent-images.ts";
import { serveImages } from "./serve-images.ts";

/** Receives images from `sagong deploy`, and shares them with other nodes. */
export function openSentImages(agent: AgentContext): NodeService {
  const { nodeName, clock, signal } = agent;
  const images = new SentImages(nodeName, agent);
  return {
    serve: (request, response) => serveImages(request, response, { images, clock }),
    pathForNodes: imageActionPath("read"),
    namespacedImages: {
      fetch: (name) =>
        images.fetch(name).catch((error: unknown) => {
          signal.throwIfAborted();
          const details = { cause: failureCause(error) };
          throw new RuntimeError("ErrImagePull", failureText(error), { cause: error, details });
        }),
      isKept: (name) => images.isKept(name),
      isExpired: (name) => images.isExpired(name),
    },
  };
}
