/** Creates certificates in the format of swarm nodes. */

/** Certificate of a real node (DER in base64). Its signature is invalid after the ids were replaced. */
const REAL = `
MIICNTCCAdugAwIBAgIUNTT/gZ1pC/BHwqETgP9kfJXY9z4wCgYIKoZIzj0EAwIw
EzERMA8GA1UEAxMIc3dhcm0tY2EwHhcNMjYxMjE3MTg0NzAwWhcNMjcwMzE3MTk0
NzAwWjBgMSIwIAYDVQQKExkzdHVrMDN3NnFodTdob3hwaWN6OXoyYmM1MRYwFAYD
VQQLEw1zd2FybS1tYW5hZ2VyMSIwIAYDVQQDExluNXNpaGJrcHV6OTUzZGJkdXc5
cWtlbWZnMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEdVc2Zw4X0/28yhZZEawU
j8M35lvD9yTxYQR1W7bsv45H3tGA+HgBVdWwmJBsmm8PgzDjWUUPBSS1Q8lPnyKw
vqOBvzCBvDAOBgNVHQ8BAf8EBAMCBaAwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsG
AQUFBwMCMAwGA1UdEwEB/wQCMAAwHQYDVR0OBBYEFCmAYMuhl3RyyYL2lokjkICS
Lol3MB8GA1UdIwQYMBaAFJ+Moixyi/HGn+BZkcU/a2EUojHxMD0GA1UdEQQ2MDSC
DXN3YXJtLW1hbmFnZXKCGW41c2loYmtwdXo5NTNkYmR1dzlxa2VtZmeCCHN3YXJt
LWNhMAoGCCqGSM49BAMCA0gAMEUCIQClFZ/G08O2rD8fzoZBCMqGkBTDvx6hbsQI
k5nBYTMg/wIgZMvKRkmBiqhXoZbPBuRaXUMGhuT891QGx5d5aG+n1Mo=`;
const SWARM = '3tuk03w6qhu7hoxpicz9z2bc5';
const NODE = 'n5sihbkpuz953dbduw9qkemfg';

/** Returns the text of swarm-node.crt with these ids. All ids have the same length. */
export function certificateOf(swarmId: string, nodeId: string): string {
  const der = Buffer.from(REAL, 'base64').toString('latin1').replaceAll(SWARM, swarmId).replaceAll(NODE, nodeId);
  const lines =
    Buffer.from(der, 'latin1')
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n');
}
