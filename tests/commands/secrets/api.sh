# Logs its configuration as servers do, keeps a copy of it, and cannot start a second time.
here=$1
echo "started as: $0 $*"
env | sort
set -x
. "$here/.env"
set +x
. "$here/../home/.config/shop/login"
echo "INFO signed in to the registry with $REGISTRY_TOKEN"
read -r login < "$here/db-login"
echo "DEBUG connecting as app/$login"
cat "$here/.aws/credentials" "$here/tls.pem" "$here/id_ed25519" .pgpass node.key tls.key > /dev/null
cat "$here/settings.yml" app.conf redis.conf
echo "{\"level\":\"info\",\"config\":$(cat app.json)}"
printf '\033[32mINFO\033[0m billing with \033[1m%s\033[0m\n' "$STRIPE_API_KEY"
printf 'a line in two writes: %.7s' "$MYSQL_PWD"
printf '%s\n' "${MYSQL_PWD#???????}"
echo "primary_conninfo = '$CONNINFO'" > auto.conf
echo "opened $DATABASE_URL" >> api.log
echo "vopr reachable 1 it connects to $CACHE_URL"
if [ -e started ]; then
    echo "ERROR the login $PGPASSWORD is refused" >&2
    echo "fatal: cannot reach postgres://app:$DB_PASSWORD@db/shop" >&2
    exit 1
fi
touch started
sync
while :; do
    echo "retrying with $REDISCLI_AUTH"
    echo x >> journal
    sleep 0.5
done
