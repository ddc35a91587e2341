import { RuntimeError } from "../../runtime/runtime.ts";

/**
 * The image of a container is not available (yet). A separate event has already given the details,
 * so the next event only contains `reason`.
 */
export class MissingImageError extends RuntimeError {
  override readonly name = "MissingImageError";
}
