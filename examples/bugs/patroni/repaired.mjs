import { patroni } from "./patroni.mjs";

export default patroni({
  version: "Patroni 3.0.3",
  hostFolders: [{ path: new URL("./installed/3.0.3", import.meta.url), at: "/opt/patroni" }],
  env: { TZ: "UTC", PYTHONPATH: "/opt/patroni" },
});
