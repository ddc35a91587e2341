/**
 * Options for connections to a host name. Node tries the addresses of a name one after another, and
 * by default gives up on each but the last after 250 ms. A server that is further away then seems
 * unreachable if its last address does not work, such as an IPv6 address in a network without IPv6.
 * This timeout also allows for one lost packet, which TCP sends again after a second.
 */
export const CONNECT_OPTIONS: { readonly autoSelectFamilyAttemptTimeout: number } = {
  autoSelectFamilyAttemptTimeout: 1_500,
};
