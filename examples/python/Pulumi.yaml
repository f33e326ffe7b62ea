name: swarm-in-python
runtime:
  name: python
  options:
    virtualenv: venv
plugins:
  providers:
    - name: swarm
      path: .
