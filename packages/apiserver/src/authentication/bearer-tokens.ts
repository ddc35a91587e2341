/**
 * Reads tokens from requests: from `Authorization: Bearer`, or from the WebSocket subprotocol.
 * Browsers cannot set headers for WebSockets, so they send the token next to the actual protocol
 * (apiserver, pkg/authentication/request/websocket).
 */
import type { User } from "@sagong/api";
import { headerValues } from "@sagong/client/rest";
import {
  addAuthenticatedGroup,
  AuthenticationError,
  type Authenticator,
  type SentRequest,
  type TokenAuthenticator,
} from "./authenticator.ts";

const PROTOCOL = "base64url.bearer.authorization.k8s.io.";
export const INVALID_TOKEN = "invalid bearer token";

export class BearerTokenAuthenticator implements Authenticator {
  readonly #tokens: TokenAuthenticator;

  constructor(tokens: TokenAuthenticator) {
    this.#tokens = tokens;
  }

  authenticate(request: SentRequest): Promise<User> | undefined {
    const token = readBearerToken(request.headers) ?? readWebSocketToken(request);
    return token === undefined ? undefined : this.#authenticateToken(token);
  }

  async #authenticateToken(token: string): Promise<User> {
    const known = await this.#tokens.authenticate(token, []);
    if (!known) throw new AuthenticationError(INVALID_TOKEN);
    return addAuthenticatedGroup(known.user);
  }
}

function readBearerToken({ authorization }: SentRequest["headers"]): string | undefined {
  // Other authorization schemes are ignored.
  return /^\s*bearer +(\S+)/i.exec(authorization ?? "")?.[1];
}

function readWebSocketToken({ headers, takeConnection }: SentRequest): string | undefined {
  const asked = headers["sec-websocket-protocol"];
  if (!takeConnection || asked === undefined) return undefined;
  const tokens = headerValues(asked).filter((one) => one.startsWith(PROTOCOL));
  const [encoded] = tokens;
  if (encoded === undefined) return undefined;
  if (tokens.length > 1)
    throw new AuthenticationError("multiple base64.bearer.authorization tokens specified");
  const text = encoded.slice(PROTOCOL.length);
  const token = Buffer.from(text, "base64url");
  if (token.toString("base64url") !== text)
    throw new AuthenticationError("invalid base64.bearer.authorization token encoding");
  // The response names the selected protocol, which must not be the token.
  if (protocolsWithoutToken(asked) === "")
    throw new AuthenticationError("missing additional subprotocol");
  return token.toString("utf8");
}

/**
 * Returns the requested subprotocols without the token. Forward only this text, never the original
 * header.
 */
export function protocolsWithoutToken(header: string): string {
  return headerValues(header)
    .filter((one) => !one.startsWith(PROTOCOL))
    .join(", ");
}
