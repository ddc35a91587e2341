FROM local/node
WORKDIR /app
COPY . .
EXPOSE 3000
CMD ["node", "server.mjs"]
