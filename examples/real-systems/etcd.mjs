// Raft as repaired: three nodes of etcd, as `faultline init --template etcd` writes them.
export { default } from "../../cli/project/templates/etcd/design.mjs";
