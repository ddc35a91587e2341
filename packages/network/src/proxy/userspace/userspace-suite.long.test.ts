import { serviceProxySuite } from "../testing/service-proxy-suite.ts";
import { userspaceProcess } from "./testing/userspace-process.ts";

const start = userspaceProcess("all places");

serviceProxySuite("UserspaceProxy", {
  open: (node) => Promise.resolve(start(node)),
  lacks: ["client addresses", "connections that outlive it", "all ports"],
});
