# shellcheck shell=bash
# Sourced by the scripts that start a real Kubernetes: chooses its version, and the folder for its programs.
kubernetes_version=${HIGHLANDER_E2E_KUBERNETES:-1.34.3}
tools=$(realpath -m "${HIGHLANDER_E2E_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/highlander/kubernetes-$kubernetes_version}")
