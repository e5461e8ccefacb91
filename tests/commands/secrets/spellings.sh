# A test that fails after a restart of the server, with a password in its assertion.
escaped=${DB_PASSWORD//\\/\\\\}
echo "{\"msg\":\"login\",\"as\":\"${escaped//\"/\\\"}\"}"
encoded=${MAIL_PASSWORD//@/%40}
echo "GET /mail/${encoded//\//%2F}"
broker=${BROKER_URL#*app:}
broker=${broker%@*}
echo "the broker refuses app/${broker//%40/@}"
echo "> Authorization: Basic $(printf 'ab:%s' "$WEB_PASSWORD" | base64)"
echo "opening $MYSQL_DSN"
echo "$SIGNING_KEY"
for _ in {1..24}; do
    answer=
    exec 3<> /dev/tcp/n0/7000 && echo "AUTH $PAGE_PASSWORD" >&3 && read -r -t 1 answer <&3
    exec 3>&-
    [ "$answer" = REFUSED ] && echo "AssertionError: $PAGE_PASSWORD does not sign in" >&2 && exit 1
    sleep 0.25
done
exit 0
