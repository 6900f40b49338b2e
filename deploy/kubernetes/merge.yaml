# Waits until the parts have ended, well or badly, and judges their results as one. This Job's result is that of the run.
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-merge
spec:
  backoffLimit: 2
  # An hour more than the parts have.
  activeDeadlineSeconds: 90000
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget }]
      # A violation (1), an undecided result (2), and a missing part or permission (254) would be the same again.
      - action: FailJob
        onExitCodes: { operator: In, values: [1, 2, 254] }
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: faultline-merge
      # With those of the containers, these settings satisfy a namespace that enforces the "restricted" standard.
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      initContainers:
        # It asks the API server, because files cannot tell a slow part from one that has run out of retries.
        - name: wait
          image: your-project
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
            # Just after kubectl apply, the other Job or the permission to read it may not exist yet.
            - { name: MAX_REFUSALS, value: "12" }
          resources:
            requests: { cpu: 10m, memory: 64Mi }
          command: [node, --input-type=module, --eval]
          args:
            - |
              import { readFileSync } from "node:fs";
              import { setTimeout } from "node:timers/promises";

              const account = (file) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, "utf8");
              const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
              const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
              const url = `${server}/apis/batch/v1/namespaces/${account("namespace")}/jobs/faultline-shards`;

              let refusals = 0;

              async function shardsHaveEnded() {
                // The token is read each time, because Kubernetes replaces it before it expires.
                const headers = { authorization: `Bearer ${account("token")}` };
                const response = await fetch(url, { headers, signal: AbortSignal.timeout(30_000) });
                const { message, status } = await response.json();
                refusals = [401, 403, 404].includes(response.status) ? refusals + 1 : 0;
                if (refusals >= Number(process.env.MAX_REFUSALS)) {
                  console.error(`${message}; apply all files of the folder, in one namespace`);
                  process.exit(254);
                }
                if (!response.ok) throw new Error(message);
                const holds = (type) => status.conditions?.some((each) => each.type === type && each.status === "True");
                return holds("Complete") || holds("Failed");
              }

              process.on("SIGTERM", () => process.exit(130));
              console.log("waiting for the parts");
              while (!(await shardsHaveEnded().catch((error) => console.error(error.cause ?? error.message)))) {
                await setTimeout(5000);
              }
      containers:
        - name: merge
          image: your-project
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          command: [sh, -c]
          args:
            - >-
              exec node node_modules/faultline/cli/faultline.js merge /results/*.blob --reporter list
              --reporter json=/results/report.json --reporter html=/results/report.html
          resources:
            requests: { cpu: "1", memory: 1Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: faultline-results }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: faultline-merge
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: faultline-merge
rules:
  - { apiGroups: [batch], resources: [jobs], resourceNames: [faultline-shards], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: faultline-merge
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: faultline-merge }
subjects: [{ kind: ServiceAccount, name: faultline-merge }]
