[ -e up ] && echo "fatal: the login app/$DB_PASSWORD is refused" >&2 && exit 1
touch up; sync; echo vopr always 1 it runs
exec sleep 9999
