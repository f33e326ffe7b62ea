encryptionsalt: v1:3pocw8Vh9LGJ3gdb/DeUKw==:v1:uyRhDYldhiP6s654:96x1/myRVZl09h5k6TxAajo480CVLw==
config:
  swarm:environment:
    target: swarm/e2e-campus
    ssh:
      privateKeyFile: id_ed25519
    temporary: true
    stacks:
      shop-{environment}:
        compose: test/released/383be510/campus/guests/pr-7/compose.yaml
        variables:
          VERSION: "3"
    https:
      sites:
        "{environment}.localhost": shop-{environment}_web:80
