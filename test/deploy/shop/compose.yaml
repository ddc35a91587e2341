name: shop

x-backup:
  repository: sftp:deploy@vault.test:/home/backups
  environment: { RESTIC_PASSWORD, SSH_PRIVATE_KEY, SSH_KNOWN_HOSTS }

x-notify: { webhook: "${WEBHOOK_URL}" }

volumes:
  data:

services:
  db:
    image: local/postgres
    volumes: [data:/var/lib/postgresql/data]
    healthcheck:
      test: pg_isready -h 127.0.0.1
      interval: 5s
    x-backup:
      dump: pg_dump -h 127.0.0.1 -Fc postgres
      restore: pg_restore -h 127.0.0.1 -d postgres --clean --if-exists --single-transaction
  migrate:
    build: api
    command: node migrate.mjs
    environment: { DATABASE_HOST: db }
    depends_on:
      db: { condition: service_healthy }
  api:
    build: api
    environment: { DATABASE_HOST: db, API_KEY: "${API_KEY}" }
    depends_on:
      migrate: { condition: service_completed_successfully }
  web:
    build: web
    ports: ["8080:80"]
    depends_on: [api]
    x-domain: shop.example.com
