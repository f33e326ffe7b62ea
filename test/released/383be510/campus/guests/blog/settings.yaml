# A lasting guest.
stacks:
  blog: { compose: test/released/383be510/campus/guests/blog/compose.yaml }
https:
  sites: { blog.localhost: 'blog_web:80' }
