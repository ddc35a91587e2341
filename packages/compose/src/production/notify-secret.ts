/** Converts `x-notify` to a Secret. Pure. */
import { NOTIFY_SECRET } from "@sagong/addons/annotations";
import type { ComposeProject } from "../compose/load-project.ts";
import { Fields } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { Remarks } from "../source/remarks.ts";
import { isSourceMap } from "../source/source-tree.ts";
import type { DataSet } from "../workload.ts";

/** Throws `ImportError`. Errors do not quote the URL, because it is a secret. */
export function notifySecretOf({ notify }: ComposeProject, remarks: Remarks): DataSet | undefined {
  if (notify === undefined) return undefined;
  if (!isSourceMap(notify) || typeof notify["webhook"] !== "string")
    throw new ImportError("x-notify.webhook is missing, expected one URL");
  const fields = new Fields(notify, "x-notify", remarks);
  const webhook = fields.text("webhook") ?? "";
  fields.reportUnreadFields();
  if (webhook === "") {
    remarks.addWarning(fields.at("webhook"), "is empty, so no notifications are sent");
    return undefined;
  }
  if (!/^https?:\/\/[^\s/]\S*$/.test(webhook))
    throw new ImportError("x-notify.webhook is no URL, expected https://… or http://…");
  return { name: NOTIFY_SECRET, isSecret: true, entries: { webhook } };
}
