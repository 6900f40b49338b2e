import theme from "vitepress/theme-without-fonts";
import "./home.css";
import "./site.css";

export default theme;
