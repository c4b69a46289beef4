services:
  app:
    build: .
    configs: [{source: shop, target: /etc/shop.ini}]
configs:
  shop: {content: "mode=live"}
