#!/bin/sh
# Makes or renews the Secret that the pods of borough.yaml mount. See docs/operating/kubernetes.md.
#
#   deploy/kubernetes/secret.sh FOLDER [KUBECTL-FLAGS]
#
# FOLDER keeps the cluster's authority and its tokens, which the first run makes. Every run issues a new certificate.
set -eu
umask 077

fail() {
  echo "secret.sh: $1" >&2
  exit 1
}

encoded() {
  base64 <"$1" | tr -d '\n'
}

case ${1:-} in
  '' | -*) fail "usage: secret.sh FOLDER [KUBECTL-FLAGS]" ;;
esac
folder=$1
shift
PATH=$PATH:$(dirname "$0")/../../borough-verticles/target/borough/bin
command -v borough >/dev/null || fail "no borough found: put it on the PATH, or run 'mvn package -DskipTests'"

# Whom the running nodes trust; empty without a Secret. A cluster that cannot be asked ends the script here.
installed=$(kubectl "$@" get secret borough --ignore-not-found -o 'jsonpath={.data.ca\.pem}:{.data.tokens}')

if [ -z "$installed" ]; then
  mkdir -p "$folder"
  [ -e "$folder/authority/ca.pem" ] || borough ca init --ca "$folder/authority"
  if [ ! -e "$folder/tokens" ]; then
    rm -f "$folder/tokens.new" # what an interrupted run has left
    borough token new --file "$folder/tokens.new" --name admin --role operator,writer,caller >"$folder/admin.token"
    borough token new --file "$folder/tokens.new" --name monitor --role monitor >"$folder/monitor.token"
    mv "$folder/tokens.new" "$folder/tokens"
    echo "$folder has the tokens admin.token and monitor.token"
  fi
fi
for file in authority/ca.pem tokens; do
  [ -r "$folder/$file" ] || fail "the Secret borough exists, but $folder has no $file: name the folder that made it"
done

# Another cluster's folder, or an outdated copy, would split the nodes, lock out clients or bring back revoked tokens.
wanted=$(encoded "$folder/authority/ca.pem"):$(encoded "$folder/tokens")
case $installed in
  '' | "$wanted" | "$(cat "$folder/installed" 2>/dev/null)") ;;
  *) fail "the Secret borough has another authority or other tokens than $folder gave it: name the folder that last \
wrote it, or run 'kubectl delete secret borough' to replace them" ;;
esac

# One certificate for all pods, so that more replicas need no other.
[ -e "$folder/hosts" ] || printf '%s\n' '*.borough-nodes' borough >"$folder/hosts"
borough ca issue --ca "$folder/authority" --name borough --to "$folder/node" \
  --host "$(awk 'NF { printf "%s%s", comma, $1; comma = "," }' "$folder/hosts")"

# On the server's side, because kubectl would otherwise copy the key into an annotation.
kubectl "$@" apply --server-side -f - <<SECRET
apiVersion: v1
kind: Secret
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
data:
  ca.pem: "$(encoded "$folder/node/ca.pem")"
  cert.pem: "$(encoded "$folder/node/cert.pem")"
  key.pem: "$(encoded "$folder/node/key.pem")"
  tokens: "$(encoded "$folder/tokens")"
SECRET
echo "$wanted" >"$folder/installed"
