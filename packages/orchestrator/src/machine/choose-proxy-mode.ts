/** Returns `userspace` if the machine refuses the proxy's rules, as nft 0.9.8 of Debian 11 does. */
export async function chooseProxyMode(
  say: (sentence: string) => void,
): Promise<"nftables" | "userspace"> {
  const { findNftablesProblem } = await import("@sagong/network/proxy"); // Most commands need no proxy.
  const problem = await findNftablesProblem();
  if (problem === undefined) return "nftables";
  say(`Services use the slower userspace proxy: ${problem}`);
  return "userspace";
}
