# A patch of the Deployment argocd-repo-server that runs inject-plugin.yaml. Set the three images: Argo CD's, and Highlander's twice.
spec:
  template:
    spec:
      initContainers:
        - name: highlander-helm
          image: registry.example.com/argoproj/argocd:VERSION
          # Highlander's image has neither Helm nor the CA certificates with which Helm downloads dependencies.
          command: [cp, /usr/local/bin/helm, /etc/ssl/certs/ca-certificates.crt, /tools/]
          securityContext: {runAsNonRoot: true, runAsUser: 999, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
          volumeMounts: [{name: highlander-tools, mountPath: /tools}]
      containers:
        - name: highlander
          image: registry.example.com/team/k8-highlander:0.11.0-SNAPSHOT
          command: [/var/run/argocd/argocd-cmp-server]
          env:
            - {name: GUARD_IMAGE, value: "registry.example.com/team/k8-highlander:0.11.0-SNAPSHOT"}
            - {name: HOME, value: /tmp}
          securityContext: {runAsNonRoot: true, runAsUser: 999, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
          volumeMounts:
            - {name: var-files, mountPath: /var/run/argocd}
            - {name: plugins, mountPath: /home/argocd/cmp-server/plugins}
            - {name: highlander-inject, mountPath: /home/argocd/cmp-server/config/plugin.yaml, subPath: plugin.yaml}
            - {name: highlander-tools, mountPath: /usr/local/bin/helm, subPath: helm}
            - {name: highlander-tools, mountPath: /etc/ssl/certs/ca-certificates.crt, subPath: ca-certificates.crt}
            - {name: highlander-tmp, mountPath: /tmp}
      volumes:
        - {name: highlander-inject, configMap: {name: highlander-inject}}
        - {name: highlander-tools, emptyDir: {}}
        - {name: highlander-tmp, emptyDir: {}}
