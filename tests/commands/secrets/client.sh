# Keeps each key in a file. Every fourth request is refused, with the credentials in the error.
count=0
while read -r request; do
    count=$((count + 1))
    key=${request#*\"key\":} value=${request#*\"value\":}
    file=key-${key%%[,\}]*}
    echo "signing in with $2" >&2
    if [ $((count % 4)) = 0 ]; then
        echo "{\"type\":\"error\",\"code\":11,\"text\":\"no session for $ADMIN_TOKEN\"}"
    elif [ "$value" != "$request" ]; then
        echo "${value%%[,\}]*}" > "$file"
        echo '{"type":"write_ok"}'
    else
        value=null
        [ -s "$file" ] && read -r value < "$file"
        echo "{\"type\":\"read_ok\",\"value\":$value}"
    fi
done
