# The preview of a pull request.
temporary: true
stacks:
  shop-{environment}: { compose: test/released/383be510/campus/guests/pr-7/compose.yaml }
https:
  sites: { '{environment}.localhost': 'shop-{environment}_web:80' }
