# Your project with its packages. Build it in the project's folder:
#   docker build --file kubernetes/Dockerfile --tag IMAGE .
# Not the slim image, because npm needs git for a package with a git URL.
FROM node:24
USER node
WORKDIR /home/node/project
COPY --chown=node:node . .
RUN npm ci --include=dev --no-audit --no-fund
