# A config management plugin that renders a Helm chart through `highlander inject`. inject-sidecar.yaml runs it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: highlander-inject
data:
  plugin.yaml: |
    apiVersion: argoproj.io/v1alpha1
    kind: ConfigManagementPlugin
    metadata:
      name: highlander
    spec:
      generate:
        command: [bash, -euo, pipefail, -c]
        args:
          - |
            case ${ARGOCD_ENV_GUARD:-on} in
              on) command=(inject --image "${ARGOCD_ENV_GUARD_IMAGE:-$GUARD_IMAGE}") ;;
              off) command=(uninject) ;;
              *) echo "GUARD: found $ARGOCD_ENV_GUARD, expected on or off" >&2; exit 2 ;;
            esac
            [ -z "${ARGOCD_ENV_ONLY:-}" ] || command+=(--only "$ARGOCD_ENV_ONLY")
            # As Argo CD does, download dependencies only if charts/ lacks one. Helm needs their repositories added first.
            dependencies=$(helm dependency list . --max-col-width 2000)
            if [[ $dependencies =~ $'\t'(missing|wrong\ version) ]]; then
              while IFS=$'\t' read -r _ _ repository _; do
                repository=${repository%% *}
                [[ $repository != http* ]] || helm repo add --force-update "${repository//[^a-zA-Z0-9]/-}" "$repository" >&2
              done <<<"$dependencies"
              helm dependency build . >&2
            fi
            helm template "${ARGOCD_ENV_RELEASE:-${ARGOCD_APP_NAME##*_}}" . --namespace "$ARGOCD_APP_NAMESPACE" --include-crds --skip-tests \
              --kube-version "$KUBE_VERSION" --api-versions "${KUBE_API_VERSIONS:-v1}" --values - <<<"${ARGOCD_ENV_VALUES:-}" |
              highlander "${command[@]}"
