/** Recognizes a URL or a host name among the words of `sagong why`. Pure. */
import { CommandError } from "@sagong/client/session";
import type { UrlQuestion } from "@sagong/insight/why";

const SCHEME = /^[a-z][a-z\d+.-]*:\/\//i;

export function hasScheme(word: string): boolean {
  return SCHEME.test(word);
}

/**
 * Whether a word that is no type and no workload is meant as a host. `deploymnts.apps` is a
 * misspelt type, because it ends with one of the server's API groups.
 */
export function looksLikeHost(word: string, groups: readonly string[]): boolean {
  const [head = ""] = word.split("/");
  if (!/^[a-z\d-]+(?:(?:\.[a-z\d-]+)+\.?(?::\d+)?|:\d+)$/i.test(head)) return false;
  return !groups.some((group) => group !== "" && head.endsWith(`.${group}`));
}

export function parseUrlArgument(word: string, namespace: string): UrlQuestion {
  const scheme = hasScheme(word) ? word.slice(0, word.indexOf(":")).toLowerCase() : undefined;
  if (scheme !== undefined && scheme !== "http" && scheme !== "https") {
    throw new CommandError(`the URL has the scheme ${scheme}: expected http, https, or HOST:PORT`);
  }
  // With an unknown scheme, the parser keeps the ports 80 and 443.
  const text = `any://${word.replace(SCHEME, "")}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url?.hostname) {
    throw new CommandError("the URL is invalid: expected http[s]://HOST[:PORT][/PATH]");
  }
  return {
    // A password and a query may be secret.
    text: `${scheme ? `${scheme}://` : ""}${url.host}${url.pathname}`,
    scheme,
    host: url.hostname.toLowerCase().replaceAll(/^\[|[\].]$/g, ""),
    port: url.port === "" ? undefined : Number(url.port),
    path: url.pathname || "/",
    query: new Map(url.searchParams),
    namespace,
  };
}
