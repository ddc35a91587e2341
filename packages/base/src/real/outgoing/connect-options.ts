/**
 * Options for connections to a host name. Node tries a name's addresses one after another. By
 * default, it gives up on each address except the last after 250 ms. A distant server then seems
 * unreachable if its last address does not work, such as an IPv6 address in a network without IPv6.
 * The timeout here also allows for one lost packet, which TCP sends again after a second.
 */
export const CONNECT_OPTIONS: { readonly autoSelectFamilyAttemptTimeout: number } = {
  autoSelectFamilyAttemptTimeout: 1_500,
};

/**
 * Options for an HTTP agent that closes idle connections before the server does. Otherwise a request
 * may cross the server's close, and fail. Without a timeout, Node also ignores the server's
 * `Keep-Alive` header. API servers wait for 90 s, and many load balancers for 60 s.
 */
export const KEEP_ALIVE_OPTIONS: { readonly keepAlive: true; readonly timeout: number } = {
  keepAlive: true,
  timeout: 50_000,
};
