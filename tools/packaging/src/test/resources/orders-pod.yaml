# Runs OrderIdsMain with the image's Java and libraries. NodeScenario fills in the members.
apiVersion: v1
kind: Pod
metadata:
  name: orders
  labels: {app: orders}
spec:
  restartPolicy: Never
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: orders
      image: pinfold
      imagePullPolicy: Never
      command: [java, -Xmx64m, "-XX:TieredStopAtLevel=1", -cp, "/code:/usr/share/pinfold/lib/pinfold.jar"]
      args: [io.pinfold.packaging.OrderIdsMain, "MEMBERS"]
      resources:
        requests: {cpu: 100m}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: code, mountPath: /code/io/pinfold/packaging}
        - {name: tls, mountPath: /tls}
  volumes:
    - {name: code, configMap: {name: orders}}
    - {name: tls, secret: {secretName: certificate}}
