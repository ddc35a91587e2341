import { ApiError, HTTP_ROUTES } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { listVisible } from "./partial-survey.ts";

it("lists nothing of an API group that kube-apiserver refuses in plain text", async () => {
  const error = new ApiError("InternalError", "404 page not found", undefined, { code: 404 });
  const session = { calls: { list: () => Promise.reject(error) } } as unknown as ObjectSession;
  expect(await listVisible(session, HTTP_ROUTES, undefined)).toEqual([]);
});
