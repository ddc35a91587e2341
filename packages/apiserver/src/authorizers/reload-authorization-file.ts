/** Watches the file of `--authorization-config`, and replaces the authorizers when it changes. */
import type { Clock, Logger } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { reloadFile } from "../settings/reload-file.ts";
import { AuthorizationSettingsError, type AuthorizerSettings } from "./authorizer-settings.ts";
import { type OpenedAuthorizer, openAuthorizers } from "./open-authorizers.ts";
import { readAuthorizationFile } from "./read-authorization-file.ts";

/** `first` is the file's content at the server's start. Returns the function that stops watching. */
export function reloadAuthorizationFile(
  file: string,
  first: readonly AuthorizerSettings[],
  {
    replace,
    ...dependencies
  }: {
    readonly clock: Clock;
    readonly logger: Logger;
    readonly replace: (authorizers: readonly OpenedAuthorizer[]) => void;
  },
): () => void {
  const required = first.flatMap(({ type }) => (type === "Webhook" ? [] : [type]));
  return reloadFile(
    { file, text: readTextFile(file), what: "authorization configuration" },
    async () => {
      const settings = readAuthorizationFile(file);
      // Like kube-apiserver, refuses to remove these types, because nodes and components would lose their access.
      const missing = required.filter((type) => !settings.some((one) => one.type === type));
      if (missing.length > 0)
        throw new AuthorizationSettingsError(`missing required types: [${missing.join(" ")}]`);
      replace(await openAuthorizers(settings, dependencies));
    },
    dependencies,
  );
}
