import type { ServedDefinition } from "@sagong/api";
import { WarningsAndAnnotations } from "../admission/warnings-and-audit-annotations.ts";
import type { RequestSignal } from "./request-signal.ts";
import type { ResourceCall } from "./resource-request.ts";

export interface RequestLifecycle {
  readonly end: RequestSignal;
  /** Undefined if the request needs no seat. */
  readonly leaveSeat?: (() => void) | undefined;
}

/**
 * A call whose signal is created on demand. This is a class because V8 creates a hidden class for
 * each object literal with a getter. That hidden class would retain the whole request until the
 * next old-generation collection.
 */
export class RequestContext implements ResourceCall<ServedDefinition> {
  readonly request: ResourceCall["request"];
  readonly response: ResourceCall["response"];
  readonly url: ResourceCall["url"];
  readonly info: ResourceCall["info"];
  readonly user: ResourceCall["user"];
  readonly resource: ServedDefinition;
  readonly server: ResourceCall["server"];
  readonly audit: ResourceCall["audit"];
  readonly #end: RequestSignal;
  readonly #leaveSeat: (() => void) | undefined;
  #notes: WarningsAndAnnotations | undefined;

  constructor(
    call: Omit<ResourceCall<ServedDefinition>, "begun" | "notes" | "signal">,
    { end, leaveSeat }: RequestLifecycle,
  ) {
    this.request = call.request;
    this.response = call.response;
    this.url = call.url;
    this.info = call.info;
    this.user = call.user;
    this.resource = call.resource;
    this.server = call.server;
    this.audit = call.audit;
    this.#end = end;
    this.#leaveSeat = leaveSeat;
  }

  onResponseStart(code: number): void {
    this.audit?.recordResponseStart(code);
    this.#leaveSeat?.();
  }

  get notes(): WarningsAndAnnotations {
    return (this.#notes ??= new WarningsAndAnnotations());
  }

  get signal(): AbortSignal {
    return this.#end.signal;
  }
}
