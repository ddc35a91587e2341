resources:
  - guestbook.yaml
configMapGenerator:
  - name: programs
    files:
      - database.mjs
      - api.mjs
      - front.mjs
