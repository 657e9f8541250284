# Makes certificates in the current folder, most of them by the recipes in PostgreSQL's manual.
set -eu
key="-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
echo 'basicConstraints=critical,CA:TRUE' >ca.ext
echo 'subjectAltName=DNS:localhost' >host.ext
: >index
echo 01 >number
printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ncrlnumber=number\ndefault_md=sha256\ndefault_crl_days=2\n' >ca.cnf

# sign NAME COMMON-NAME ISSUER [OPTION...]
sign() {
  openssl req -new $key -keyout "$1.key" -subj "/CN=$2" |
    openssl x509 -req -days 2 -CA "$3.crt" -CAkey "$3.key" -CAcreateserial -out "$1.crt" "${@:4}"
}
as_root() { openssl ca -config ca.cnf -cert root.crt -keyfile root.key "$@"; }

# Two roots with one name, so that only the signature tells them apart.
for name in root wrong; do openssl req -new -x509 $key -keyout $name.key -out $name.crt -subj /CN=root; done
openssl req -new -x509 -nodes -text -keyout self.key -out self.crt -subj /CN=localhost
sign usual elsewhere root -extfile host.ext
sign client certified root
sign middle middle root -extfile ca.ext
sign old localhost root
sign expired localhost root -days -1
sign chained localhost middle
cat middle.crt >>chained.crt
sign forged localhost client
cat client.crt >>forged.crt
openssl pkey -in client.key -aes128 -passout pass:hunter22 -out locked.key
as_root -gencrl -out none.crl
as_root -revoke usual.crt
as_root -gencrl -out revoked.crl
echo '*:*:*:ada:hunter22' >passwords
printf '[chat]\nsslmode=require\nsslrootcert=wrong.crt\n' >.pg_service.conf
chmod 600 ./*.key passwords
