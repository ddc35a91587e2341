/**
 * Posts JSON to a URL that any project may choose. The request never goes to the server's loopback
 * or to a cloud's metadata service, follows no redirect, and reads no response body.
 */
import { lookup } from "node:dns";
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { BlockList, isIP, type LookupFunction } from "node:net";
import { isRecord } from "@sagong/base";
import { CONNECT_OPTIONS, OutgoingAgent } from "@sagong/base/real";

const LOCAL = new BlockList();
LOCAL.addSubnet("0.0.0.0", 8);
LOCAL.addSubnet("127.0.0.0", 8);
LOCAL.addSubnet("169.254.0.0", 16);
LOCAL.addSubnet("::", 127, "ipv6");
LOCAL.addSubnet("fe80::", 10, "ipv6");
LOCAL.addAddress("fd00:ec2::254", "ipv6"); // Metadata service of AWS.

class LocalAddressError extends Error {}

/** Resolves with undefined, or with the reason of a failure. The reason has no part of the URL. */
export async function postMessage(
  url: string,
  body: string,
  signal: AbortSignal,
  isRefused: (address: string) => boolean = isLocalAddress,
): Promise<string | undefined> {
  try {
    const status = await send(new URL(url), body, signal, isRefused);
    return status >= 200 && status < 300 ? undefined : `the webhook answers with status ${status}`;
  } catch (error) {
    if (error instanceof LocalAddressError)
      return "the webhook has a loopback or link-local address, expected a public or private one";
    if (signal.aborted) return "the webhook does not answer in time";
    const code = isRecord(error) ? error["code"] : undefined;
    return `the webhook cannot be reached${typeof code === "string" ? `: ${code}` : ""}`;
  }
}

export function isLocalAddress(address: string): boolean {
  return LOCAL.check(address, isIP(address) === 6 ? "ipv6" : "ipv4");
}

function send(
  url: URL,
  body: string,
  signal: AbortSignal,
  isRefused: typeof isLocalAddress,
): Promise<number> {
  const host = url.hostname.replace(/^\[|\]$/g, "");
  if (isIP(host) && isRefused(host)) throw new LocalAddressError();
  // The connection's own lookup is checked, because a second one may find other addresses.
  const checkedLookup: LookupFunction = (name, wishes, done) =>
    lookup(name, wishes, (error, found, family) => {
      if (error) return done(error, found, family);
      const addresses = typeof found === "string" ? [found] : found.map(({ address }) => address);
      done(addresses.some(isRefused) ? new LocalAddressError() : null, found, family);
    });
  const headers = { "content-type": "application/json", "user-agent": "sagong" };
  const options = { ...CONNECT_OPTIONS, method: "POST", headers, signal, lookup: checkedLookup };
  return new Promise((resolve, reject) => {
    const request =
      url.protocol === "https:"
        ? httpsRequest(url, { ...options, agent: new OutgoingAgent() })
        : httpRequest(url, { ...options, agent: false });
    request.once("response", (response) => {
      resolve(response.statusCode ?? 0);
      response.destroy();
    });
    // After status 101, a request closes without a response or an error.
    request.on("error", reject).once("close", () => reject(new Error("closed")));
    request.end(body);
  });
}
