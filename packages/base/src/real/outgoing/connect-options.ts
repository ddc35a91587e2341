/**
 * Options for connections to a host name. Node tries a name's addresses one after another. By
 * default, it gives up on each address except the last after 250 ms. A distant server then seems
 * unreachable if its last address does not work, such as an IPv6 address in a network without IPv6.
 * The timeout here also allows for one lost packet, which TCP sends again after a second.
 */
export const CONNECT_OPTIONS: { readonly autoSelectFamilyAttemptTimeout: number } = {
  autoSelectFamilyAttemptTimeout: 1_500,
};
