# shellcheck shell=bash
# A server that expects TLS answers plain HTTP with status 400, or without any status. Only a handshake shows that this is why.

# speaks_tls ADDRESS PORT: sends a ClientHello (RFC 5246, 7.4.1.2), and succeeds if a handshake or an alert comes back.
speaks_tls() {
  local header='\x16\x03\x01\x00\x55\x01\x00\x00\x51\x03\x03'
  # The empty line lets a server of plain HTTP answer at once.
  local random='pulumi-swarm asks for TLS...\r\n\r\n'
  # ECDHE with AES-GCM, and the usual curves and signatures: some servers hang up without an alert if nothing suits them.
  local ciphers='\x00\x00\x08\xc0\x2b\xc0\x2c\xc0\x2f\xc0\x30\x01\x00'
  local curves='\x00\x20\x00\x0a\x00\x08\x00\x06\x00\x1d\x00\x17\x00\x18\x00\x0b\x00\x02\x01\x00'
  local signatures='\x00\x0d\x00\x0a\x00\x08\x04\x03\x05\x03\x08\x04\x04\x01'
  local LC_ALL=C start=''
  {
    printf %b "$header$random$ciphers$curves$signatures" >&4
    read -r -N 2 -t 1 -u 4 start
  } 4<>"/dev/tcp/$1/$2"
  [[ $start == [$'\x15\x16']$'\x03' ]]
}
export -f speaks_tls
