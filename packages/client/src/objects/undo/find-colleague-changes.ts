/** Finds the changes of other users that the undo of one object would take back. */
import { isBuiltInUser } from "@sagong/api/access";
import type { SelfSubjectReview } from "@sagong/api/gen/authentication-v1";
import type { ApiCalls } from "../api-calls.ts";
import type { ToldChange } from "../object-history-types.ts";
import { describeChanges, historyOf } from "../object-history.ts";
import type { UndoPlan } from "./undo-object.ts";

/** Oldest first. The cluster's own controllers are no colleagues. */
export async function findColleagueChanges(
  calls: ApiCalls,
  { resource, key, revision }: UndoPlan,
): Promise<readonly ToldChange[]> {
  const apiVersion = "authentication.k8s.io/v1";
  const body = { apiVersion, kind: "SelfSubjectReview" };
  const [review, history] = await Promise.all([
    calls.json({ method: "POST", path: `/apis/${apiVersion}/selfsubjectreviews`, body }),
    historyOf(calls, resource, key),
  ]);
  const me = (review as SelfSubjectReview).status?.userInfo?.username; // The path determines the type.
  return describeChanges(history).filter(
    ({ user = "", what, fields, revision: own }) =>
      own > revision &&
      user !== me &&
      !isBuiltInUser(user) &&
      (what !== "changed" || fields.length > 0),
  );
}
