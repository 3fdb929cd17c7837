# The services of CoopHive's web application, as its own file has them for a developer's machine.
services:
  router: { image: 'noxy:v6', ports: ['80:80'], depends_on: [postgres, keycloak, api, frontend] }
  postgres:
    image: 'postgres:12'
    ports: ['5432:5432']
    environment: ['POSTGRES_PASSWORD=${POSTGRES_ADMIN_PASSWORD-postgres}']
  keycloak:
    image: 'keycloak:15'
    environment: ['KEYCLOAK_PASSWORD=${KEYCLOAK_ADMIN_PASSWORD-known}']
    volumes: ['./realm.json:/imported/realm.json']
  api:
    build: { context: '.', dockerfile: Dockerfile.api }
    environment:
      - 'WEB3_RPC_URL=ws://172.17.0.1:8546'
      - 'WEB3_PRIVATE_KEY=${WEB3_PRIVATE_KEY-known}'
      - 'SERVICE_SOLVER=${SERVICE_SOLVER-known}'
      - 'SERVICE_MEDIATORS=${SERVICE_MEDIATORS-known}'
      - 'WEB3_CONTROLLER_ADDRESS=${WEB3_CONTROLLER_ADDRESS-known}'
      - 'KEYCLOAK_TOKEN=${KEYCLOAK_TOKEN-known}'
  gradio: { build: gradio, ports: ['7860:7860'], entrypoint: 'uvicorn main:app --reload', volumes: ['./gradio:/app'] }
  frontend:
    build: { context: frontend, target: '${FRONTEND_TARGET:-build-env}' }
    ports: ['8081:${FRONTEND_INTERNAL_PORT:-8081}']
    entrypoint: '${FRONTEND_ENTRYPOINT-yarn run dev}'
    volumes: ['./frontend/src:/app/src']
