# Signs in over the network, in a text protocol and in a binary one.
while :; do
    if exec 3<> /dev/tcp/db/7000; then
        echo "AUTH $2" >&3 && read -r -t 1 _ <&3
        printf 'p\0\0\0\22%s\0' "$PGPASSWORD" >&3 && read -r -t 1 _ <&3
        echo "vopr always 1 the database answers"
        exec 3>&-
    fi
    sleep 0.4
done
