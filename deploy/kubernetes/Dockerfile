# Your project with its packages. Build it in the project's folder:
#   docker build --file kubernetes/Dockerfile --tag IMAGE .
# Not the slim image, because npm needs git for a package with a git URL. npm 12 also needs the line allow-git=root
# in the project's .npmrc for that. A committed archive needs neither.
FROM node:24
USER node
WORKDIR /home/node/project
COPY --chown=node:node . .
RUN npm ci --include=dev --no-audit --no-fund
