/**
 * Rewrites links in responses from a server behind the proxy. The server does not know the proxy's
 * path, so this path is prepended to the server's absolute links. All other links are kept
 * (apimachinery, pkg/util/proxy). Pure.
 */

export interface LinkContext {
  /** Path of the proxy, without a slash at the end. */
  readonly prefix: string;
  /** Host in the client's request. */
  readonly clientHost: string;
  /** Host name under which the server may know itself. */
  readonly serverHost: string;
}

/** RFC 3986, appendix B. The last group contains both query and fragment. */
const LINK = /^(?:([a-z][a-z0-9+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(.*)/is;

export function rewriteLink(link: string, { prefix, clientHost, serverHost }: LinkContext): string {
  const [, scheme, host = "", path = "", rest = ""] = LINK.exec(link) ?? [];
  const isElsewhere = host !== "" && host !== clientHost && host !== serverHost;
  if (isElsewhere || !path.startsWith("/")) return link;
  const isClients = host !== "" && host === clientHost;
  const origin = isClients ? `${scheme === undefined ? "" : `${scheme}:`}//${host}` : "";
  return origin + (path.startsWith(prefix) ? path : prefix + path) + rest;
}

/** HTML attributes that contain a link. */
const LINK_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  a: ["href"],
  applet: ["codebase"],
  area: ["href"],
  audio: ["src"],
  base: ["href"],
  blockquote: ["cite"],
  body: ["background"],
  button: ["formaction"],
  command: ["icon"],
  del: ["cite"],
  embed: ["src"],
  form: ["action"],
  frame: ["longdesc", "src"],
  head: ["profile"],
  html: ["manifest"],
  iframe: ["longdesc", "src"],
  img: ["longdesc", "src", "usemap"],
  input: ["src", "formaction"],
  ins: ["cite"],
  link: ["href"],
  object: ["classid", "codebase", "data", "usemap"],
  q: ["cite"],
  script: ["src"],
  source: ["src"],
  video: ["poster", "src"],
};

export function isLinkAttribute(tag: string, attribute: string): boolean {
  return Object.hasOwn(LINK_ATTRIBUTES, tag) && (LINK_ATTRIBUTES[tag] ?? []).includes(attribute);
}
