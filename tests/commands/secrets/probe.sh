echo "> $2"
exec sleep 9999
